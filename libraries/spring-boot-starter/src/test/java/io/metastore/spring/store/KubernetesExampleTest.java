package io.metastore.spring.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.FileSystemResource;

/** The manifest in examples/kubernetes, with its variables as the starter reads them. */
@Tag("long")
final class KubernetesExampleTest {
  private static final String POD = "spec.template.spec.";

  @Test
  void podsFindEachOtherAndLeaveOneAtATime() throws IOException {
    var file = new FileSystemResource("../../examples/kubernetes/deployment.yaml");
    List<PropertySource<?>> parts = new YamlPropertySourceLoader().load("manifest", file);
    PropertySource<?> service = parts.get(0);
    PropertySource<?> deployment = parts.get(1);
    EmbeddedSetup setup = settings(deployment);
    AutoCluster cluster = setup.options().cluster().orElseThrow();
    assertEquals("s3", setup.options().backups().getFirst().target().getScheme());
    assertTrue(setup.options().backups().getFirst().restoresLostCluster());
    assertTrue(setup.options().history().isPositive());

    String address = text(service, "metadata.name") + ":" + text(service, "spec.ports[0].port");
    assertEquals(List.of(address), cluster.addresses());
    assertEquals("None", text(service, "spec.clusterIP"));
    assertEquals("true", text(service, "spec.publishNotReadyAddresses"));
    assertEquals(
        text(service, "spec.selector.app"), text(deployment, "spec.template.metadata.labels.app"));
    assertTrue(number(deployment, "spec.replicas") >= cluster.founders());
    assertTrue(number(deployment, "spec.strategy.rollingUpdate.maxSurge") < cluster.founders());
    assertEquals(0, number(deployment, "spec.strategy.rollingUpdate.maxUnavailable"));
    assertTrue(number(deployment, "spec.minReadySeconds") > cluster.replaceAfter().toSeconds());

    String resources = POD + "containers[0].resources.";
    assertTrue(deployment.containsProperty(resources + "requests.cpu"));
    assertEquals("1Gi", text(deployment, resources + "requests.memory"));
    assertEquals("1Gi", text(deployment, resources + "limits.memory"));

    String spread = POD + "topologySpreadConstraints[0].";
    assertEquals("kubernetes.io/hostname", text(deployment, spread + "topologyKey"));
    assertEquals("pod-template-hash", text(deployment, spread + "matchLabelKeys[0]"));
    assertEquals(
        text(service, "spec.selector.app"),
        text(deployment, spread + "labelSelector.matchLabels.app"));
    assertEquals(Optional.of("spec.nodeName"), cluster.node());
  }

  private static EmbeddedSetup settings(PropertySource<?> deployment) {
    Map<String, Object> variables = new HashMap<>();
    String list = POD + "containers[0].env[";
    for (int i = 0; deployment.containsProperty(list + i + "].name"); i++) {
      Object value = deployment.getProperty(list + i + "].value");
      if (value == null) {
        value = deployment.getProperty(list + i + "].valueFrom.fieldRef.fieldPath");
      }
      variables.put(text(deployment, list + i + "].name"), value == null ? "secret" : value);
    }
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    MetastoreProperties read = MetastoreProperties.of(environment);
    EmbeddedSetup alone =
        EmbeddedSettings.setup(Objects.requireNonNull(read.embedded()), read.tls(), null);
    return OperationSettings.apply(
        AutoClusterBinding.of(environment, read).orElseThrow().apply(alone), environment);
  }

  private static String text(PropertySource<?> part, String path) {
    return String.valueOf(part.getProperty(path));
  }

  private static int number(PropertySource<?> part, String path) {
    return Integer.parseInt(text(part, path));
  }
}
