package ${package};

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;

import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the compatibility tests for sinks against {@link FileSink}. */
class FileSinkTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    @TempDir Path folder;

    private Path file() {
        return folder.resolve("out.txt");
    }

    @Override
    protected SinkConnector connector() {
        return new FileSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("file", file().toString());
    }

    @Override
    protected List<Long> arrived() throws IOException {
        return ID.matcher(Files.readString(file()))
                .results()
                .map(id -> Long.valueOf(id.group(1)))
                .toList();
    }

    @Override
    protected byte[] unfit(long number) {
        return "two\nlines".getBytes(UTF_8);
    }

    /** Simulates an outage by replacing the file with a directory. */
    @Override
    protected void away() throws IOException {
        if (Files.exists(file())) {
            Files.move(file(), folder.resolve("elsewhere"));
        }
        Files.createDirectory(file());
    }

    @Override
    protected void back() throws IOException {
        Files.delete(file());
        if (Files.exists(folder.resolve("elsewhere"))) {
            Files.move(folder.resolve("elsewhere"), file());
        }
    }
}
