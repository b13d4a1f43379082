package ${package};

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** The {@code file} setting, which the sink and the source share. */
final class FileSettings {
    static final Setting FILE = Setting.text("file", "absolute path of the file").need();

    private FileSettings() {}

    static Path file(Settings settings) {
        return Path.of(settings.text(FILE.name()));
    }

    static List<SettingFault> faults(Settings settings) {
        try {
            if (file(settings).isAbsolute()) {
                return List.of();
            }
        } catch (InvalidPathException e) {
            // The invalid path is reported as a fault below.
        }
        return List.of(new SettingFault(FILE.name(), "must be an absolute path"));
    }

    /**
     * Checks that the file's directory exists and that the file is not itself a directory. Does not
     * modify anything.
     */
    static void test(Path file) throws IOException {
        Path folder = file.getParent();
        if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
            throw new IOException(file + " is a directory, or its parent directory is missing");
        }
    }
}
