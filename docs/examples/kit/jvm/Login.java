import java.io.FileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/** How a client logs in: the settings in the file that the system property client.settings names. */
final class Login {
    /** Empty without that property. */
    static Properties settings() {
        var settings = new Properties();
        String file = System.getProperty("client.settings");
        if (file == null) return settings;
        try (var reader = new FileReader(file)) {
            settings.load(reader);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
        return settings;
    }
}
