// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An SMTP server that delivers all mail to one Maildir. */
final class SmtpSystem extends ProcessSystem {
    SmtpSystem(Path parent) throws Exception {
        super(parent.resolve("smtp"));
        String command =
                "/usr/bin/python3 -m aiosmtpd -n -c aiosmtpd.handlers.Mailbox -l 127.0.0.1:";
        start(List.of((command + port() + " mail").split(" ")));
    }

    @Override
    public List<String> read(String place) throws IOException {
        List<String> mails = new ArrayList<>();
        try (var files = Files.newDirectoryStream(folder.resolve("mail/new"))) {
            for (Path file : files) {
                String mail = Files.readString(file);
                if (mail.contains("X-RcptTo: " + place + "@")) {
                    mails.add(mail.replace("=\n", "")); // the line breaks of quoted-printable
                }
            }
        }
        return mails;
    }
}
