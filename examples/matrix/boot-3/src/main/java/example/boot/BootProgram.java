package example.boot;

import example.probe.Probe;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Program that uses a store while Boot's web server runs on Netty. */
@SpringBootApplication
public class BootProgram {
  public static void main(String[] arguments) {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(BootProgram.class, "--server.address=127.0.0.1", "--server.port=0")) {
      Probe.main(arguments);
      System.out.println("host works");
    }
  }
}
