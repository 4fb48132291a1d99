package example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Controller that is created again when the configuration in the store changes. */
@RestController
@RefreshScope
class GreetingController {
  private final String text;

  GreetingController(@Value("${greeting:Hello} from app${instance}") String text) {
    this.text = text;
  }

  @GetMapping(path = "/greeting", produces = "text/plain")
  String greeting() {
    return text + "\n";
  }
}
