package ${package};

import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs the compatibility tests for sources against {@link FileSource}. */
class FileSourceTest extends SourceConnectorTck {
    @TempDir Path folder;

    private Path file() {
        return folder.resolve("in.txt");
    }

    @BeforeEach
    void make() throws IOException {
        Files.createFile(file());
    }

    @Override
    protected SourceConnector connector() {
        return new FileSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("file", file().toString(), "topic", "lines");
    }

    @Override
    protected void give(List<Long> numbers) throws IOException {
        String lines =
                numbers.stream()
                        .map(number -> "{\"id\":" + number + "}\n")
                        .collect(Collectors.joining());
        Files.writeString(file(), lines, StandardOpenOption.APPEND);
    }

    /** Simulates an outage by replacing the file with a directory. */
    @Override
    protected void away() throws IOException {
        Files.move(file(), folder.resolve("elsewhere"));
        Files.createDirectory(file());
    }

    @Override
    protected void back() throws IOException {
        Files.delete(file());
        Files.move(folder.resolve("elsewhere"), file());
    }
}
