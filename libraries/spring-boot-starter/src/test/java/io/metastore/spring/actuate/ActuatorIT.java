package io.metastore.spring.actuate;

import static io.metastore.spring.Applications.run;
import static io.metastore.spring.Applications.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.recipe.RecipeStore;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestCertificates;
import io.metastore.junit.TestStore;
import io.metastore.spring.Applications.Small;
import io.metastore.spring.config.ImportedConfiguration;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.SetupException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ReflectionUtils;

/** Health, metrics and the password of applications with TLS and a user. */
@MetastoreTest(tls = true)
@ExtendWith(OutputCaptureExtension.class)
final class ActuatorIT {
  @EnableAutoConfiguration
  static class Application {}

  /** Asks the endpoint by names, because its types differ between the versions of Boot. */
  private static String health(ConfigurableApplicationContext context, String part) {
    return String.valueOf(
        new SpelExpressionParser()
            .parseExpression("healthForPath('metastore')." + part)
            .getValue(context.getBean("healthEndpoint")));
  }

  private static String[] tls(TestStore test) {
    TestCertificates files = test.certificates().orElseThrow();
    return new String[] {
      "metastore.tls.authorities=" + files.authority(),
      "metastore.tls.certificate=" + files.certificate(),
      "metastore.tls.key=" + files.key()
    };
  }

  @Test
  void remoteStoreHasHealthAndMetersAndShowsNoPassword(TestStore test, CapturedOutput log) {
    AccessControl access = test.client().admin().access();
    access.addUser("root", "SECRET");
    access.addRole("root");
    access.grantRole("root", "root");
    access.enable();
    String[] remote =
        with(
            tls(test),
            "metastore.remote.endpoints=" + test.endpoint(),
            "metastore.remote.username=root",
            "spring.config.import=metastore:");
    String refusal =
        assertThrows(
                SetupException.class,
                () -> run(Small.class, with(remote, "metastore.remote.password=WRONG-SECRET")))
            .action();
    assertTrue(refusal.contains("metastore.remote.password"), refusal);

    try (ConfigurableApplicationContext context =
        run(
            Application.class,
            with(
                remote,
                "vault=SECRET",
                "metastore.auto-cluster.enabled=false",
                "secret=private",
                "metastore.auto-cluster.token=${secret}",
                "metastore.remote.password=${vault}",
                "spring.jmx.enabled=true",
                "management.endpoints.jmx.exposure.include=env,health",
                "management.endpoint.env.show-values=always"))) {
      MeterRegistry meters = context.getBean(MeterRegistry.class);
      long revision =
          context.getBean(Metastore.class).put("/config/application.yml", "[").revision();
      assertEquals(
          1,
          meters
              .get("metastore.calls")
              .tags("operation", "put", "outcome", "success")
              .timer()
              .count());
      Await.until(
          "the gauge", () -> meters.get("metastore.revision").gauge().value() == (double) revision);
      Await.until(
          "the refusal",
          () ->
              meters
                      .get("metastore.config.changes")
                      .tag("outcome", "refused")
                      .functionCounter()
                      .count()
                  == 1);
      assertEquals(0, meters.get("metastore.locks.held").gauge().value());
      Await.until("health", () -> health(context, "status").equals("UP"));
      assertTrue(health(context, "details").contains("/config/application.yml"));

      EnvironmentEndpoint endpoint = context.getBean(EnvironmentEndpoint.class);
      assertEquals("root", shown(endpoint, "metastore.remote.username"));
      assertEquals("******", shown(endpoint, "metastore.remote.password"));
      assertEquals("******", shown(endpoint, "vault"));
      assertEquals("******", shown(endpoint, "metastore.auto-cluster.token"));
      assertEquals("******", shown(endpoint, "secret"));

      test.members().getFirst().stop();
      assertEquals("DOWN", health(context, "status"));
      Await.until("NaN", () -> Double.isNaN(meters.get("metastore.has.leader").gauge().value()));
    }
    assertFalse(log.getAll().contains("SECRET"));
  }

  @Test
  void configurationThatDoesNotFollowTheStoreIsInHealthAndLog(CapturedOutput log) {
    AtomicBoolean denied = new AtomicBoolean();
    try (Metastore real = Metastore.inMemory().open()) {
      SpringApplication application = new SpringApplication(Small.class);
      application.addInitializers(new EarlyStore(denying(real, denied))::register);
      try (ConfigurableApplicationContext context =
          application.run("--spring.config.import=metastore:")) {
        ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
        real.put("/config/application/title", "one");
        Await.until("a change", () -> "one".equals(context.getEnvironment().getProperty("title")));

        denied.set(true);
        Await.until("a warning", () -> log.getAll().contains("keeps its values until the store"));
        // A pause of the machine may have caused that warning before the denial.
        Await.until(
            "the stale configuration is in the health",
            () -> {
              StoreProbe probe = StoreProbe.of(real, imports);
              return probe.status().equals("DOWN")
                  && probe.details().containsKey("staleConfiguration");
            });
        real.put("/config/application/title", "two");

        denied.set(false);
        Await.until("a change", () -> "two".equals(context.getEnvironment().getProperty("title")));
        Await.until("health", () -> StoreProbe.of(real, imports).status().equals("UP"));
      }
    }
  }

  /** Returns a store that refuses reads on demand, and whose caches notice that soon. */
  private static Metastore denying(Metastore real, AtomicBoolean denied) {
    InvocationHandler calls =
        (proxy, method, arguments) -> {
          if (method.getName().equals("cache") && arguments[0] instanceof String prefix) {
            return ((Metastore) proxy).cache(Keys.prefix(prefix), Duration.ofMillis(400));
          }
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          if (denied.get() && Set.of("range", "stream").contains(method.getName())) {
            throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
          }
          return method.getName().equals("withTimeout")
              ? proxy
              : ReflectionUtils.invokeMethod(method, real, arguments);
        };
    return (Metastore)
        Proxy.newProxyInstance(
            Metastore.class.getClassLoader(), new Class<?>[] {RecipeStore.class}, calls);
  }

  private static Object shown(EnvironmentEndpoint endpoint, String property) {
    return Objects.requireNonNull(endpoint.environmentEntry(property).getProperty()).getValue();
  }

  @Test
  void embeddedStoreServesClientsWithTls(TestStore test) {
    // The test store's members have their certificate beside that of the clients.
    TestCertificates files = test.certificates().orElseThrow();
    String address = "127.0.0.1:" + FreePorts.next();
    try (ConfigurableApplicationContext server =
            run(
                Small.class,
                "metastore.embedded.storage=memory",
                "metastore.embedded.client-address=" + address,
                "metastore.tls.authorities=" + files.authority(),
                "metastore.tls.certificate=" + files.authority().resolveSibling("member.crt"),
                "metastore.tls.key=" + files.authority().resolveSibling("member.key"));
        ConfigurableApplicationContext client =
            run(Small.class, with(tls(test), "metastore.remote.endpoints=https://" + address))) {
      client.getBean(Metastore.class).put("a", "b");
      assertEquals("b", server.getBean(Metastore.class).get("a").orElseThrow().valueText());
    }
  }
}
