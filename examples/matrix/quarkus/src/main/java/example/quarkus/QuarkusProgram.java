package example.quarkus;

import example.probe.Probe;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;

/** Program that uses a store while a server of Vert.x runs on Netty. */
@QuarkusMain
public class QuarkusProgram implements QuarkusApplication {
  @Inject Vertx vertx;

  @Override
  public int run(String... arguments) {
    vertx
        .createHttpServer()
        .requestHandler(request -> request.response().end())
        .listen(0, "127.0.0.1")
        .toCompletionStage()
        .toCompletableFuture()
        .join();
    Probe.main(arguments);
    System.out.println("host works");
    return 0;
  }
}
