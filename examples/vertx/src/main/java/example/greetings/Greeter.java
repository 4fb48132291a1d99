package example.greetings;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.shareddata.Counter;

/** Program that greets all its instances each second. A shared counter numbers the greetings. */
public final class Greeter {
  private Greeter() {}

  public static void main(String[] arguments) {
    String name = System.getProperty("name");
    Vertx vertx = Vertx.clusteredVertx(new VertxOptions()).await();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    vertx.eventBus().consumer("greetings", message -> System.out.println(message.body()));
    Counter numbers = vertx.sharedData().getCounter("greetings").await();
    vertx.setPeriodic(
        1000,
        timer ->
            numbers
                .incrementAndGet()
                .onSuccess(n -> vertx.eventBus().publish("greetings", n + ": hello from " + name))
                .onFailure(failure -> System.out.println("no number: " + failure.getMessage())));
  }
}
