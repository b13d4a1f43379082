// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.runtime.WholeFile;
import io.mortise.secrets.FileExposure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The configuration directory, which holds mortise.yaml and users.yaml. Both are optional.
 *
 * @param environment the process's environment variables, whose settings override mortise.yaml
 */
public record ConfigDirectory(Path path, Map<String, String> environment) {
    public ConfigDirectory {
        environment = Map.copyOf(environment);
    }

    /** Creates a configuration directory without environment overrides. */
    public ConfigDirectory(Path path) {
        this(path, Map.of());
    }

    /** Returns the path of mortise.yaml, which need not exist. */
    public Path file() {
        return path.resolve("mortise.yaml");
    }

    /** Reads mortise.yaml and the environment, and uses defaults for settings that neither has. */
    public BrokerConfig config() throws ConfigException {
        return BrokerConfigReader.read(file().toString(), root(), environment, isExposed(file()));
    }

    Yaml.Mapping root() throws ConfigException {
        String text = text(file());
        Yaml.Mapping written = Yaml.parse(file().toString(), text == null ? "" : text);
        return settings().over(written);
    }

    /** Returns the names of the environment variables that are settings. */
    public List<String> variables() throws ConfigException {
        return settings().names();
    }

    private Environment settings() throws ConfigException {
        return new Environment(environment, BrokerConfigReader.topLevel());
    }

    /** Returns the administrator that the environment defines, or null. */
    public @Nullable FirstAdministrator administrator() throws ConfigException {
        return FirstAdministrator.of(environment);
    }

    /** Omits the environment, which may contain secrets. */
    @Override
    public String toString() {
        return "ConfigDirectory[" + path + "]";
    }

    /** Reads users.yaml, or returns null if it does not exist. */
    public @Nullable UsersFile users() throws ConfigException {
        Path users = path.resolve("users.yaml");
        String text = text(users);
        if (text == null) {
            return null;
        }
        var secrets = new SecretValues(users, environment);
        UsersFile file = UsersFile.read(users, text, secrets);
        if (secrets.hasInlineSecret() && isExposed(users)) {
            throw new ConfigException(FileExposure.remedy(users));
        }
        return file;
    }

    private static boolean isExposed(Path file) throws ConfigException {
        try {
            return FileExposure.isWorldReadable(file);
        } catch (IOException e) {
            throw new ConfigException("cannot check who can read " + file + ": " + e.getMessage());
        }
    }

    private static @Nullable String text(Path file) throws ConfigException {
        byte[] bytes = bytes(file);
        if (bytes == null) {
            String name = String.valueOf(file.getFileName());
            Path other = file.resolveSibling(name.replace(".yaml", ".yml"));
            if (bytes(other) != null) {
                throw new ConfigException(other + " is not read: rename it to " + name);
            }
            return null;
        }
        return ConfigText.decoded(file.toString(), bytes);
    }

    private static byte @Nullable [] bytes(Path file) throws ConfigException {
        try {
            return WholeFile.readIfPresent(file);
        } catch (IOException e) {
            throw new ConfigException(e.getMessage());
        }
    }
}
