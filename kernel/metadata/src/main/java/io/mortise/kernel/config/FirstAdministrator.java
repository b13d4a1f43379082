// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.runtime.WholeFile;
import io.mortise.secrets.FileExposure;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The initial administrator defined by environment variables, which lets a container listen on a
 * non-loopback address from its first start.
 *
 * @param password the password, or null to generate one, which happens only if the broker has no
 *     users
 */
public record FirstAdministrator(String name, @Nullable String password) {
    private static final String USER = "MORTISE_ADMIN_USER";
    private static final String PASSWORD = "MORTISE_ADMIN_PASSWORD";

    /** The variable that names a file with the password. */
    public static final String PASSWORD_FILE = "MORTISE_ADMIN_PASSWORD_FILE";

    /** Returns the administrator, or null if all its variables are unset or empty. */
    static @Nullable FirstAdministrator of(Map<String, String> environment) throws ConfigException {
        String name = environment.getOrDefault(USER, "").strip();
        String password = environment.getOrDefault(PASSWORD, "");
        String file = environment.getOrDefault(PASSWORD_FILE, "");
        if (!password.isEmpty() && !file.isEmpty()) {
            throw new ConfigException(
                    PASSWORD + " and " + PASSWORD_FILE + " are both set: keep one of them");
        }
        if (SecretValues.findPlaceholder(password) != null) {
            throw new ConfigException(
                    "%s looks like a placeholder, and would become the password itself. If it is the password, use %s"
                            .formatted(PASSWORD, PASSWORD_FILE));
        }
        // A secret written with echo ends with a line break, which is not part of the password.
        password = (file.isEmpty() ? password : read(file)).replaceFirst("[\r\n]+\\z", "");
        if (password.isEmpty() && !file.isEmpty()) {
            throw new ConfigException(PASSWORD_FILE + ": " + file + " is empty");
        }
        if (name.isEmpty() && password.isEmpty()) {
            return null;
        }
        var administrator =
                new FirstAdministrator(
                        name.isEmpty() ? "admin" : name, password.isEmpty() ? null : password);
        try {
            administrator.rules();
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(USER + ": " + wrong.getMessage());
        }
        return administrator;
    }

    /** Returns the rules that grant this user the administrator role. */
    public List<AccessRule> rules() {
        return Role.ADMINISTRATOR.rules(TenantId.DEFAULT, name);
    }

    private static String read(String file) throws ConfigException {
        try {
            FileExposure.requirePrivate(Path.of(file));
            return ConfigText.decoded(file, WholeFile.read(Path.of(file)));
        } catch (IOException unreadable) {
            throw new ConfigException(PASSWORD_FILE + ": " + unreadable.getMessage());
        }
    }

    @Override
    public String toString() {
        return "FirstAdministrator[" + name + "]";
    }
}
