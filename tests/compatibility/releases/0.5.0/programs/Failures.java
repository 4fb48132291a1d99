import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;

/** Catches each exception. */
public final class Failures {
  public static void main(String[] arguments) throws IOException {
    Metastore store = Metastore.open(OpenOptions.inMemory());
    attempt(() -> store.range(Range.of("a").at(100)));
    try {
      store.put("", "no key");
    } catch (MetastoreException e) {
      String kind =
          switch (e) {
            case RefusedException refused -> "refused";
            case UnavailableException unavailable -> "unavailable";
            case UnknownOutcomeException unknown -> "unknown outcome";
          };
      System.out.println("- any: " + kind + " " + e.code().status() + " " + e.code().text());
    }
    store.close();
    // The socket takes the connection and never answers.
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Metastore client = Metastore.connect("http://127.0.0.1:" + silent.getLocalPort())) {
      client.withTimeout(Duration.ofMillis(200)).get("a");
    } catch (UnavailableException e) {
      System.out.println("- unavailable: no answer");
    }
    attempt(
        () -> {
          throw new UnknownOutcomeException(ErrorCode.TIMEOUT, "too late");
        });
  }

  private static void attempt(Runnable call) {
    try {
      call.run();
    } catch (RefusedException e) {
      System.out.println("- refused: " + e.code());
    } catch (UnavailableException e) {
      System.out.println("- unavailable: " + e.code());
    } catch (UnknownOutcomeException e) {
      System.out.println("- unknown outcome: " + e.code());
    }
  }
}
