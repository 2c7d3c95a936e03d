import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A KafkaShareConsumer that a test controls call by call. Arguments: SERVERS TOPIC GROUP. */
public final class ShareClient implements Commands {
    private final KafkaShareConsumer<String, String> consumer;
    private final Map<Long, ConsumerRecord<String, String>> held = new TreeMap<>();

    private ShareClient(String[] args) {
        consumer = open(args, Map.of("share.acknowledgement.mode", "explicit"));
    }

    public static void main(String[] args) throws IOException {
        ShareClient client = new ShareClient(args);
        Commands.serve(client);
        client.consumer.close();
    }

    /** A subscribed consumer. The first arguments are SERVERS TOPIC GROUP. */
    static KafkaShareConsumer<String, String> open(String[] args, Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", args[0]);
        config.put("group.id", args[2]);
        var text = new StringDeserializer();
        var consumer = new KafkaShareConsumer<>(config, text, text);
        consumer.subscribe(List.of(args[1]));
        return consumer;
    }

    @Override
    public String run(String verb, Map<String, String> options) {
        return verb.equals("poll") ? poll(Long.parseLong(options.get("ms"))) : acknowledge(options);
    }

    /** Returns OFFSET:DELIVERY_COUNT for each record. */
    private String poll(long milliseconds) {
        StringBuilder answer = new StringBuilder();
        for (var record : consumer.poll(Duration.ofMillis(milliseconds))) {
            held.put(record.offset(), record);
            answer.append("\t" + record.offset() + ":" + record.deliveryCount().orElseThrow());
        }
        return answer.toString();
    }

    /** The options are OFFSET=TYPE. Returns the errors of the commit. */
    private String acknowledge(Map<String, String> options) {
        options.forEach((offset, type) -> consumer.acknowledge(
                held.get(Long.valueOf(offset)), AcknowledgeType.valueOf(type)));
        StringBuilder answer = new StringBuilder();
        consumer.commitSync().values().forEach(result ->
                result.ifPresent(error -> answer.append("\t" + Commands.oneLine(error))));
        return answer.toString();
    }
}
