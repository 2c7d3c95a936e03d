import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** What the applications for Kafka Streams share: their settings, and the life of an instance. */
final class StreamsApp {
    /** Runs until SIGTERM. Instances with the same `id` share the work. */
    static void run(StreamsBuilder builder, String servers, String id) throws InterruptedException {
        var streams = new KafkaStreams(builder.build(), settings(servers, id));
        Runtime.getRuntime().addShutdownHook(
                new Thread(() -> streams.close(Duration.ofSeconds(5))));
        streams.start();

        String printed = "";
        while (!streams.state().hasCompletedShutdown()) {
            String tasks = tasks(streams);
            if (!tasks.equals(printed)) System.out.println("tasks: " + tasks);
            printed = tasks;
            Thread.sleep(200);
        }
        if (streams.state() == KafkaStreams.State.ERROR) System.exit(1);
    }

    /** The system property streams.NAME replaces the setting NAME. */
    private static Properties settings(String servers, String id) {
        Properties settings = Login.settings();
        settings.put("bootstrap.servers", servers);
        settings.put("application.id", id);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        // Results, changes of the state and input offsets are committed in one transaction.
        settings.put("processing.guarantee", "exactly_once_v2");
        // Without the cache, every input record has its own result.
        settings.put("statestore.cache.max.bytes", 0);
        // By default, the tasks of a dead instance would wait for 45 seconds.
        settings.put("consumer.session.timeout.ms", 10_000);
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith("streams.")) {
                settings.put(name.substring("streams.".length()), System.getProperty(name));
            }
        }
        return settings;
    }

    private static String tasks(KafkaStreams streams) {
        if (streams.state() != KafkaStreams.State.RUNNING) return "";
        return streams.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.activeTasks().stream())
                .map(task -> task.taskId().toString())
                .sorted()
                .collect(joining(" "));
    }
}
