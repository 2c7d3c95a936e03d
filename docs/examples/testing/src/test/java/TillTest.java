import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TillTest {
    @Test
    void noOrderIsLostOrRepeated() throws Exception {
        var search = new ProcessBuilder("glasslog", "sim", "test", "--seeds", "10", "--",
                "java", "-cp", System.getProperty("java.class.path"), Till.class.getName())
                .redirectErrorStream(true)
                .start();
        var story = new String(search.getInputStream().readAllBytes());
        assertEquals(0, search.waitFor(), story);
    }
}
