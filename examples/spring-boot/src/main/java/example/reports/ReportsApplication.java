package example.reports;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;

/** The application, with an election among its instances. */
@SpringBootApplication
@ConfigurationPropertiesScan
@EnableScheduling
public class ReportsApplication {
  public static void main(String[] args) {
    SpringApplication.run(ReportsApplication.class, args);
  }

  @Bean
  LockRegistryLeaderInitiator election(LockRegistry<?> locks) {
    return new LockRegistryLeaderInitiator(locks);
  }
}
