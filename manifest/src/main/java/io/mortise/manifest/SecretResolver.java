// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.io.IOException;

/**
 * Resolves a manifest's references to secrets, which have the form {@code ${SCHEME:NAME}}. The
 * references in a connector's settings are left to the broker.
 */
@FunctionalInterface
public interface SecretResolver {
    /**
     * Returns a secret. Line breaks at its end are ignored.
     *
     * @param source the name under which the manifest with the reference was parsed
     * @throws IOException if the scheme is unknown or the secret is unavailable. Its message is
     *     shown to the user
     */
    String resolve(String source, String scheme, String name) throws IOException;
}
