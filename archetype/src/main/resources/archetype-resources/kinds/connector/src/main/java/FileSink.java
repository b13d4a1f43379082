package ${package};

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import java.io.IOException;
import java.util.List;

/** A sink that appends the value of each record to a file as one line. */
final class FileSink implements SinkConnector {
    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Appends records to a file.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(FileSettings.FILE);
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
     * Returns at-least-once. The broker stores the positions, so records that were written just
     * before a crash are written again.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new FileSinkTask(context.settings());
    }
}
