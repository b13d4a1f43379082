// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.FirstAdministrator;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.runtime.Terminal;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds the {@link FirstAdministrator} at start. An existing user of that name is left unchanged.
 */
public final class AdministratorImport {
    private static final Logger LOG = LoggerFactory.getLogger(AdministratorImport.class);
    private static final int PASSWORD_BYTES = 16;

    private AdministratorImport() {}

    /**
     * Adds the administrator and blocks until it is committed. A generated password is shown only
     * on a terminal.
     *
     * @param conf null if the broker has no configuration directory, and therefore ignores the
     *     environment
     * @param random a secure generator
     * @throws RefusedException if the variables are invalid, or the user cannot be stored
     */
    public static void run(
            @Nullable ConfigDirectory conf,
            Metadata metadata,
            BrokerSecurity security,
            RandomGenerator random) {
        FirstAdministrator wanted = conf == null ? null : read(conf);
        var users = MetadataUsers.forConfiguredUsers(metadata);
        if (wanted == null || users.find(TenantId.DEFAULT, wanted.name()) != null) {
            return;
        }
        if (wanted.password() == null && security.hasUsers()) {
            return;
        }
        String password = wanted.password() == null ? generate(random) : wanted.password();
        var user = new NewUser(TenantId.DEFAULT, wanted.name(), password, null, null);
        var importing = new UsersImport(metadata, security);
        // Rules first: after a crash in between, the next start would find the user and add none.
        importing.add(new UsersFile(List.of(), wanted.rules()));
        importing.add(new UsersFile(List.of(user), List.of()));
        String name = wanted.name();
        if (wanted.password() != null) {
            LOG.info("Added the administrator '{}'", name);
        } else if (!Terminal.print(
                () ->
                        "Log in as %s with the password %s (not shown again; 'mortise user put %1$s' sets another)"
                                .formatted(name, password))) {
            LOG.warn(
                    "Added the administrator '{}'. Set its password with 'mortise user put {}'",
                    name,
                    name);
        }
    }

    /** Returns the name of the administrator that the environment asks for, or null. */
    public static @Nullable String name(@Nullable ConfigDirectory conf) {
        FirstAdministrator wanted = conf == null ? null : read(conf);
        return wanted == null ? null : wanted.name();
    }

    private static @Nullable FirstAdministrator read(ConfigDirectory conf) {
        try {
            return conf.administrator();
        } catch (ConfigException wrong) {
            throw new RefusedException(Reason.INVALID_CONFIG, String.valueOf(wrong.getMessage()));
        }
    }

    /** Generates a password in hexadecimal, which needs no quoting in shells and URLs. */
    private static String generate(RandomGenerator random) {
        byte[] bytes = new byte[PASSWORD_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
