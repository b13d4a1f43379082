// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Two keys that {@code mortise cluster key} created for tests. They protect nothing. */
public final class TestKeys {
    public static final String FIRST =
            """
            -----BEGIN PRIVATE KEY-----
            MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCCwdUnqrJWvDP5bCa5h
            hTKL68/u1/viRXJXoHiyG7Njnw==
            -----END PRIVATE KEY-----
            -----BEGIN CERTIFICATE-----
            MIIBLTCB0wIQZG8mgG/kY38CKMQLjsvfCDAKBggqhkjOPQQDAjAaMRgwFgYDVQQD
            DA9tb3J0aXNlLWNsdXN0ZXIwIBcNNzAwMTAxMDAwMDAwWhgPOTk5OTEyMzEyMzU5
            NTlaMBoxGDAWBgNVBAMMD21vcnRpc2UtY2x1c3RlcjBZMBMGByqGSM49AgEGCCqG
            SM49AwEHA0IABEvwtGPvS4MDEjv0E4GBBnf8FmavheVejaGK5flrQH2E7yUsKOD9
            lsPFnah6gLVn8nnBxSgIb7ZPqs0jcFEEgq0wCgYIKoZIzj0EAwIDSQAwRgIhAKSM
            +mzIRSBuszj7iIPbABPXuUmddSSuI2H9R8Hcyz0mAiEAj10+eFCGsZBuVgAt06gO
            7V1BYsw+4uU5xZU7zF3lmoI=
            -----END CERTIFICATE-----
            """;

    public static final String SECOND =
            """
            -----BEGIN PRIVATE KEY-----
            MEECAQAwEwYHKoZIzj0CAQYIKoZIzj0DAQcEJzAlAgEBBCCtw46zZed0DBgU1t9D
            j4bxa0rIgI3Wye16slcn1Cw0ag==
            -----END PRIVATE KEY-----
            -----BEGIN CERTIFICATE-----
            MIIBLDCB0wIQYgQ+t2LKE6s1AbGjXLomCzAKBggqhkjOPQQDAjAaMRgwFgYDVQQD
            DA9tb3J0aXNlLWNsdXN0ZXIwIBcNNzAwMTAxMDAwMDAwWhgPOTk5OTEyMzEyMzU5
            NTlaMBoxGDAWBgNVBAMMD21vcnRpc2UtY2x1c3RlcjBZMBMGByqGSM49AgEGCCqG
            SM49AwEHA0IABOdul3Cb2w0vBx4QVMgzukfc61MoRdjgeW51RJyfXMWd3Xjrcn7T
            jyFO83dHYYFfF1ICgrcT+/h8HKTypRq0+ZUwCgYIKoZIzj0EAwIDSAAwRQIgGGUr
            ig0M/IOIZBd/+/eRtYfymTLo0hZJqHv1h0VV40QCIQDARv2fVYgW9stYjrfaSuVr
            h2sIQuE1W5Fm0h+xhk3y3Q==
            -----END CERTIFICATE-----
            """;

    private TestKeys() {}

    /** Writes the text to a new file in the directory and loads it. */
    public static ClusterKey load(Path directory, String pem) throws IOException {
        return ClusterKey.load(Files.writeString(Files.createTempFile(directory, "", ".key"), pem));
    }
}
