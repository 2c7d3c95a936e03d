import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Locks files as Kafka does, prints "locked" or "busy" for each, and keeps them until its input ends. */
public class LockHolder {
    private static final java.util.List<FileChannel> CHANNELS = new java.util.ArrayList<>();

    public static void main(String[] paths) throws Exception {
        for (String path : paths) {
            var channel = FileChannel.open(Path.of(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            CHANNELS.add(channel);
            System.out.println(channel.tryLock() == null ? "busy" : "locked");
        }
        System.in.read();
    }
}
