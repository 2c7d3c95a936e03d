import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** How many committed values of a topic occur more than once. */
class Twice {
    public static void main(String[] a) {
        Properties p = new Properties();
        p.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
        p.put("isolation.level", "read_committed");
        p.put("auto.offset.reset", "earliest");
        for (String s : System.getenv().getOrDefault("CLIENT", "").split("\n"))
            if (s.contains("="))
                p.put(s.substring(0, s.indexOf('=')), s.substring(s.indexOf('=') + 1));
        Set<String> seen = new HashSet<>();
        int twice = 0;
        try (var c = new KafkaConsumer<>(p, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> parts = c.partitionsFor(a[0])
                                             .stream()
                                             .map(i -> new TopicPartition(a[0], i.partition()))
                                             .toList();
            c.assign(parts);
            var end = c.endOffsets(parts);
            while (parts.stream().anyMatch(t -> c.position(t) < end.get(t)))
                for (var r : c.poll(Duration.ofMillis(300)))
                    if (!seen.add(r.value()))
                        twice++;
        }
        System.out.println(twice);
    }
}
