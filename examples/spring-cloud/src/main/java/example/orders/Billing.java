package example.orders;

import java.time.Instant;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Configuration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10s")
class Billing {
  @Scheduled(cron = "* * * * * *")
  @SchedulerLock(name = "billing", lockAtLeastFor = "2s")
  void run() throws InterruptedException {
    System.out.println("billing begins at " + Instant.now());
    Thread.sleep(1500); // the work
    System.out.println("billing ends at " + Instant.now());
  }
}
