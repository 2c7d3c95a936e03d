import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Reads lines `verb TAB name=value ...` from standard input, and prints one line for each. */
interface Commands {
    /** Returns the fields of the answer, each after a TAB. */
    String run(String verb, Map<String, String> options) throws Exception;

    static void serve(Commands commands) throws IOException {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            answers.println(commands.answer(line.split("\t")));
        }
    }

    private String answer(String[] words) {
        try {
            Map<String, String> options = new TreeMap<>();
            for (int i = 1; i < words.length; i++) {
                String[] pair = words[i].split("=", 2);
                options.put(pair[0], pair[1]);
            }
            return "ok" + run(words[0], options);
        } catch (ExecutionException wrapped) {
            return "error\t" + oneLine(wrapped.getCause());
        } catch (Exception failure) {
            return "error\t" + oneLine(failure);
        }
    }

    static String oneLine(Throwable failure) {
        return failure.toString().replace('\n', ' ').replace('\t', ' ');
    }
}
