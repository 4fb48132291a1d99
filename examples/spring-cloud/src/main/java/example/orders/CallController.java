package example.orders;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class CallController {
  private final RestClient client;
  private final DiscoveryClient discovery;

  CallController(RestClient.Builder loadBalanced, DiscoveryClient discovery) {
    this.client = loadBalanced.build();
    this.discovery = discovery;
  }

  @GetMapping(path = "/call", produces = "text/plain")
  String call() {
    return client.get().uri("http://orders/greeting").retrieve().body(String.class);
  }

  @GetMapping("/instances")
  List<String> instances() {
    return discovery.getInstances("orders").stream().map(ServiceInstance::getInstanceId).toList();
  }
}
