import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** FraudDetection [COUNT]: raises an alarm for large payments. */
public class FraudDetection {
    public static void main(String[] args) {
        long remaining = args.length > 0 ? Long.parseLong(args[0]) : Long.MAX_VALUE;
        Map<String, Object> config = Map.of(
                "bootstrap.servers", "127.0.0.1:9092",
                "group.id", "deteccao_de_fraude",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", false);
        var text = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(config, text, text)) {
            consumer.subscribe(List.of("transacoes_concluidas"));
            while (remaining > 0) {
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var record : records) {
                    String verdict = Long.parseLong(record.value()) > 10_000 ? "ALARM" : "ok";
                    System.out.println(record.key() + ": " + record.value() + " " + verdict);
                }
                consumer.commitSync(records.nextOffsets());
                remaining -= records.count();
            }
        }
    }
}
