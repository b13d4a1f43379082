// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.connector.install.Catalog.Jar;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** A place from which jars are installed. It need not be trusted, since each jar is verified. */
sealed interface JarSource {
    /** Opens a jar. Blocks. */
    InputStream open(Jar jar) throws IOException;

    /**
     * Returns the source at an HTTP URL or an absolute path.
     *
     * @throws RefusedException if it is neither
     */
    static JarSource of(String location) {
        try {
            if (location.startsWith("http://") || location.startsWith("https://")) {
                var url = new URI(location.endsWith("/") ? location : location + "/");
                if (url.getHost() != null
                        && url.getPort() <= Character.MAX_VALUE
                        && url.getUserInfo() == null
                        && url.getQuery() == null
                        && url.getFragment() == null) {
                    return new Repository(url);
                }
            } else if (Path.of(location).isAbsolute()) {
                return new Folder(Path.of(location));
            }
        } catch (URISyntaxException | InvalidPathException _) {
            // Refused below. The location is not quoted, because it may contain a password.
        }
        throw AdminCall.invalid(
                "the repository must be an http or https URL without a login or a query, or the"
                        + " absolute path of a folder");
    }

    /** A Maven repository or its mirror. */
    record Repository(URI url) implements JarSource {
        private static final int SILENCE_MILLIS = 30_000;

        @Override
        public InputStream open(Jar jar) throws IOException {
            var connection = (HttpURLConnection) url.resolve(jar.path()).toURL().openConnection();
            connection.setConnectTimeout(SILENCE_MILLIS);
            connection.setReadTimeout(SILENCE_MILLIS);
            connection.setRequestProperty("Accept", "*/*");
            int status = connection.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                connection.disconnect();
                throw new IOException("it answers " + jar.path() + " with status " + status);
            }
            return connection.getInputStream();
        }

        @Override
        public String toString() {
            return url.toString();
        }
    }

    /** A folder with the jars themselves, or with the layout of a Maven repository. */
    record Folder(Path path) implements JarSource {
        @Override
        public InputStream open(Jar jar) throws IOException {
            DiskFileLayer files = DiskFileLayer.existing(path);
            for (String name : List.of(jar.path(), jar.fileName())) {
                if (files.exists(name)) {
                    return new BundleFile(files, files.root(), name).stream();
                }
            }
            throw new IOException("it has neither that file nor " + jar.path());
        }

        @Override
        public String toString() {
            return "the folder " + path + " on the active node";
        }
    }
}
