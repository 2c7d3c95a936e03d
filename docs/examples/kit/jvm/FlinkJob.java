import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What the Flink jobs share: a Flink cluster inside this process, a Kafka source and a sink. */
public final class FlinkJob {
    /** A Kafka record. Its timestamp is in milliseconds. */
    public record Event(String key, String value, long timestamp) {}

    static StreamExecutionEnvironment environment() {
        var settings = Configuration.fromMap(Map.of(
                // The sink commits its transaction when a checkpoint is complete.
                "execution.checkpointing.interval", "2 s",
                "restart-strategy.type", "fixed-delay",
                "restart-strategy.fixed-delay.attempts", "10",
                "jobmanager.bind-host", "127.0.0.1",
                "taskmanager.bind-host", "127.0.0.1",
                "rest.bind-address", "127.0.0.1"));
        return StreamExecutionEnvironment.createLocalEnvironment(2, settings);
    }

    /** After a failure, it continues at the offsets of the last checkpoint. */
    static KafkaSource<Event> source(String servers, String topic) {
        return KafkaSource.<Event>builder()
                .setProperties(Login.settings())
                .setBootstrapServers(servers)
                .setTopics(topic)
                .setGroupId("flink-" + topic)
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setDeserializer(new Decoder())
                .build();
    }

    /** The system property guarantee=AT_LEAST_ONCE makes it write without transactions. */
    static KafkaSink<Event> sink(String servers, String topic) {
        String guarantee = System.getProperty("guarantee", "EXACTLY_ONCE");
        return KafkaSink.<Event>builder()
                .setKafkaProducerConfig(Login.settings())
                .setBootstrapServers(servers)
                .setDeliveryGuarantee(DeliveryGuarantee.valueOf(guarantee))
                .setTransactionalIdPrefix("flink-" + topic)
                // Flink's default is an hour, but brokers allow 15 minutes by default.
                .setProperty("transaction.timeout.ms", "900000")
                .setRecordSerializer((event, context, timestamp) -> new ProducerRecord<>(
                        topic, null, event.timestamp(),
                        event.key().getBytes(UTF_8), event.value().getBytes(UTF_8)))
                .build();
    }

    private static final class Decoder implements KafkaRecordDeserializationSchema<Event> {
        @Override
        public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<Event> out) {
            out.collect(new Event(new String(record.key(), UTF_8),
                    new String(record.value(), UTF_8), record.timestamp()));
        }

        @Override
        public TypeInformation<Event> getProducedType() {
            return TypeInformation.of(Event.class);
        }
    }
}
