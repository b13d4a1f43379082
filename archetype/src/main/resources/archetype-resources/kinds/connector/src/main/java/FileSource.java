package ${package};

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.io.IOException;
import java.util.List;

/** A source that creates a record for each line appended to a file. Each line is JSON. */
final class FileSource implements SourceConnector {
    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Reads a file as it grows.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(FileSettings.FILE, Setting.text("topic", "topic of the records").need());
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return FileSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws IOException {
        FileSettings.test(FileSettings.file(context.settings()));
    }

    /**
     * Returns exactly-once. The broker commits the file position in the same transaction as the
     * records before that position.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new FileSourceTask(context.settings());
    }
}
