package example.kafka;

import example.probe.Probe;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;

/** Program that uses a store while Kafka Streams keeps a table in RocksDB. */
public final class KafkaProgram {
  private KafkaProgram() {}

  public static void main(String[] arguments) {
    Serde<String> text = Serdes.String();
    StreamsBuilder builder = new StreamsBuilder();
    builder.table("topic", Consumed.with(text, text), Materialized.as("table"));
    Properties settings = new Properties();
    settings.put(StreamsConfig.STATE_DIR_CONFIG, "state");
    try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
      driver
          .createInputTopic("topic", text.serializer(), text.serializer())
          .pipeInput("a", "works");
      Probe.main(arguments);
      System.out.println("host " + driver.getKeyValueStore("table").get("a"));
    }
  }
}
