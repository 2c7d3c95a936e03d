import java.io.IOException;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TaskMetadata;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Counts equal values exactly once, as a member of a streams group, until standard input ends.
 * Arguments: SERVERS INPUT OUTPUT APPLICATION STATE_DIRECTORY. It writes every change of a count,
 * and prints `STATE active=TASK,... standby=TASK,...` five times per second.
 */
public final class StreamsCounts {
    private StreamsCounts() {}

    public static void main(String[] args) throws IOException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(args[1])
                .groupBy((key, value) -> value, Grouped.as("words"))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(args[2]);
        KafkaStreams streams = new KafkaStreams(builder.build(), config(args));
        streams.start();
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(() -> report(streams), 0, 200, TimeUnit.MILLISECONDS);
        System.in.readAllBytes();
        streams.close();
        System.exit(0);
    }

    private static Properties config(String[] args) {
        Properties config = new Properties();
        config.put("bootstrap.servers", args[0]);
        config.put("application.id", args[3]);
        config.put("state.dir", args[4]);
        config.put("group.protocol", "streams");
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("statestore.cache.max.bytes", 0);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        return config;
    }

    private static void report(KafkaStreams streams) {
        if (streams.state().hasStartedOrFinishedShuttingDown()) {
            System.out.println(streams.state() + " active= standby=");
            return;
        }
        streams.metadataForLocalThreads().forEach(thread -> System.out.println(streams.state()
                + " active=" + names(thread.activeTasks())
                + " standby=" + names(thread.standbyTasks())));
    }

    private static String names(Set<TaskMetadata> tasks) {
        return tasks.stream().map(task -> task.taskId().toString())
                .collect(Collectors.joining(","));
    }
}
