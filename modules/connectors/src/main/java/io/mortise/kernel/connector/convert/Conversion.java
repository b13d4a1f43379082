// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import static io.mortise.kernel.connector.settings.ConversionSettings.JSON;
import static io.mortise.kernel.connector.settings.ConversionSettings.KEY_FORMAT;
import static io.mortise.kernel.connector.settings.ConversionSettings.VALUE_FORMAT;

import io.mortise.kernel.connector.settings.SettingsCheck;
import io.mortise.kernel.connector.transform.MqttFields;
import io.mortise.kernel.connector.transform.TransformedRecord;
import io.mortise.kernel.connector.transform.Transforms;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Applies a connector's key format, value format and transforms to records. Not thread-safe. */
public final class Conversion {
    private final Step key;
    private final Step value;
    private final Transforms transforms;

    /** Null unless values are decoded as their topics say. */
    private final @Nullable TopicRegistries registries;

    /** Finds the schemas of a topic's values. */
    public interface TopicRegistries {
        /** Returns null if the topic names no subject. */
        Formats.@Nullable Registry of(String topic);
    }

    /**
     * The format conversion of the key or the value.
     *
     * @param codec the codec, or null for JSON, which needs no conversion
     */
    private record Step(String name, ContentFormat.@Nullable Codec codec) {
        Content toJson(Content content) {
            return codec == null ? content : convert(content, codec::toJson);
        }

        Content fromJson(Content json) {
            return codec == null ? json : convert(json, codec::fromJson);
        }

        private Content convert(Content content, UnaryOperator<Content> by) {
            try {
                return by.apply(content);
            } catch (RuntimeException failure) {
                if (failure.getCause() instanceof RetriableException outage) {
                    throw new FormatUnavailableException(outage);
                }
                Stage stage =
                        name.startsWith(KEY_FORMAT) ? Stage.KEY_CONVERTER : Stage.VALUE_CONVERTER;
                throw new RecordConversionException(stage, name, failure);
            }
        }
    }

    private Conversion(
            Step key, Step value, Transforms transforms, @Nullable TopicRegistries registries) {
        this.registries = registries;
        this.key = key;
        this.value = value;
        this.transforms = transforms;
    }

    /**
     * Creates the conversion that the settings describe.
     *
     * @param faults receives validation errors; if there are any, the result must not be used
     */
    public static Conversion of(
            Settings settings, Formats formats, RandomGenerator random, List<SettingFault> faults) {
        return new Conversion(
                step(KEY_FORMAT, settings, formats, random, faults),
                step(VALUE_FORMAT, settings, formats, random, faults),
                Transforms.of(settings, faults),
                null);
    }

    /** Returns a copy that decodes the values of topics with a subject for a sink. */
    public Conversion decodingValuesBy(TopicRegistries ofTopics) {
        return new Conversion(key, value, transforms, ofTopics);
    }

    /**
     * Returns a function that converts values of a format to JSON. It is not thread-safe, and
     * throws the exceptions of {@link #toSink}.
     *
     * @param settings the format's own settings, without a prefix
     * @param faults receives validation errors; if there are any, the result must not be used
     */
    public static UnaryOperator<byte[]> decoder(
            String format,
            Map<String, String> settings,
            Formats formats,
            RandomGenerator random,
            List<SettingFault> faults) {
        Map<String, String> prefixed = new HashMap<>();
        prefixed.put(VALUE_FORMAT, format);
        settings.forEach((name, text) -> prefixed.put(VALUE_FORMAT + "." + name, text));
        Step step = step(VALUE_FORMAT, new Settings(prefixed), formats, random, faults);
        return bytes ->
                Objects.requireNonNullElse(
                        step.toJson(new Content(bytes, List.of())).bytes(), bytes);
    }

    /** Returns the validation errors of the format and transform settings. */
    public static List<SettingFault> faults(
            Settings settings, Formats formats, RandomGenerator random) {
        List<SettingFault> faults = new ArrayList<>();
        of(settings, formats, random, faults);
        return faults;
    }

    /** Returns the errors of format settings that are valid only for a sink. */
    public static List<SettingFault> sourceFaults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        for (String setting : List.of(KEY_FORMAT, VALUE_FORMAT)) {
            String name = Formats.nameIn(settings.text(setting));
            String url = setting + ".registry.url";
            if (name.equals(RegistryFormat.NAME)) {
                faults.add(
                        new SettingFault(
                                setting,
                                "registry does not apply to a source: set a format, its schema and"
                                        + " schema.id"));
            } else if (Formats.OF_BUNDLE.contains(name) && settings.has(url)) {
                faults.add(
                        new SettingFault(
                                url, "does not apply to a source: set the schema and schema.id"));
            }
        }
        return faults;
    }

    private static Step step(
            String setting,
            Settings settings,
            Formats formats,
            RandomGenerator random,
            List<SettingFault> faults) {
        String name = Formats.nameIn(settings.text(setting));
        if (name.isEmpty() || name.equals(JSON)) {
            settings.below(setting + ".")
                    .keySet()
                    .forEach(
                            it ->
                                    faults.add(
                                            new SettingFault(
                                                    setting + "." + it,
                                                    "does not apply: " + setting + " is json")));
            return new Step(setting, null);
        }
        ContentFormat format = formats.find(name, setting.equals(KEY_FORMAT));
        if (format == null || setting.equals(KEY_FORMAT) && format instanceof CloudEventsFormat) {
            faults.add(new SettingFault(setting, unknown(name, formats)));
            return new Step(setting, null);
        }
        SettingsCheck.Result checked =
                SettingsCheck.check(format.settings(), settings.below(setting + "."), Set.of());
        for (SettingFault fault : checked.faults()) {
            faults.add(new SettingFault(setting + "." + fault.setting(), fault.message()));
        }
        if (checked.faults().isEmpty()) {
            try {
                return new Step(setting + " " + name, format.codec(checked.settings(), random));
            } catch (IllegalArgumentException wrong) {
                faults.add(new SettingFault(setting, name + ": " + wrong.getMessage()));
            }
        }
        return new Step(setting, null);
    }

    private static String unknown(String name, Formats formats) {
        String known = String.join(", ", formats.names());
        return Formats.OF_BUNDLE.contains(name)
                ? "is " + name + ", which requires the plugin formats: install it"
                : "is '" + name + "'; valid values are " + known;
    }

    /** Returns true if stored records pass through unchanged. */
    boolean leavesUnchanged(List<SinkRecord> records) {
        if (!isNone()) {
            return false;
        } else if (registries == null) {
            return true;
        }
        String checked = null;
        for (SinkRecord record : records) {
            if (!record.origin().equals(checked) && registries.of(record.origin()) != null) {
                return false;
            }
            checked = record.origin();
        }
        return true;
    }

    private Step valueStep(SinkRecord record) {
        Formats.Registry registry = registries == null ? null : registries.of(record.origin());
        return registry == null
                ? value
                : new Step(
                        VALUE_FORMAT + " " + RegistryFormat.NAME,
                        new RegistryFormat(registry, ValueCheck.SCHEMA_HEADER));
    }

    /** Returns true if the settings ask for no conversion. */
    public boolean isNone() {
        return key.codec() == null && value.codec() == null && transforms.isEmpty();
    }

    /** Returns true if a transform replaces the key by fields of the value. */
    public boolean takesKeyFromValue() {
        return transforms.takesKeyFromValue();
    }

    /**
     * Converts a stored record for a sink.
     *
     * @return the converted record, or null if a transform drops it
     * @throws RecordConversionException if a format or transform rejects the record
     * @throws FormatUnavailableException if the record must be converted again later
     */
    public @Nullable SinkRecord toSink(SinkRecord record) {
        Content newKey = key.toJson(new Content(record.key(), record.headers()));
        Content newValue = valueStep(record).toJson(new Content(record.value(), record.headers()));
        var changed =
                new TransformedRecord(
                        record.origin(),
                        record.partition(),
                        record.offset(),
                        record.timestampMillis(),
                        newKey.bytes(),
                        newValue.bytes(),
                        newValue.headers());
        if (!transform(changed)) {
            return null;
        }
        changed.headers().removeIf(header -> header.name().equals(MqttFields.HEADER));
        return new SinkRecord(
                changed.topic(),
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestampMillis(),
                changed.key(),
                changed.value(),
                List.copyOf(changed.headers()));
    }

    /**
     * Converts a source's record for its topic.
     *
     * @return the converted record, or null if a transform drops it
     * @throws RecordConversionException if a format or transform rejects the record
     */
    public @Nullable SourceRecord toTopic(SourceRecord record) {
        if (isNone()) {
            return record;
        }
        var changed =
                new TransformedRecord(
                        record.topic(),
                        record.partition(),
                        -1,
                        record.timestampMillis(),
                        record.key(),
                        record.value(),
                        record.headers());
        if (!transform(changed)) {
            return null;
        }
        Content newKey = key.fromJson(new Content(changed.key(), changed.headers()));
        Content newValue = value.fromJson(new Content(changed.value(), changed.headers()));
        return new SourceRecord(
                changed.topic(),
                record.partition(),
                record.timestampMillis(),
                newKey.bytes(),
                newValue.bytes(),
                List.copyOf(newValue.headers()),
                record.position());
    }

    private boolean transform(TransformedRecord record) {
        try {
            return transforms.apply(record);
        } catch (RuntimeException failure) {
            throw new RecordConversionException(Stage.TRANSFORMATION, "transforms", failure);
        }
    }
}
