// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** HAPI's FHIR server, which keeps patients in memory and refuses unknown elements. */
final class FhirSystem extends HttpApiSystem {
    private static final String MAIN =
            """
            import ca.uhn.fhir.context.FhirContext;
            import ca.uhn.fhir.parser.StrictErrorHandler;
            import ca.uhn.fhir.rest.server.RestfulServer;
            import ca.uhn.fhir.rest.server.provider.HashMapResourceProvider;
            import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
            import org.eclipse.jetty.ee10.servlet.ServletHolder;
            import org.eclipse.jetty.server.Server;
            import org.hl7.fhir.r4.model.Patient;

            void main(String[] arguments) throws Exception {
                FhirContext context = FhirContext.forR4();
                context.setParserErrorHandler(new StrictErrorHandler());
                context.getParserOptions().setStripVersionsFromReferences(false);
                var fhir = new RestfulServer(context);
                fhir.registerProvider(new HashMapResourceProvider<>(context, Patient.class));
                var servlets = new ServletContextHandler();
                servlets.addServlet(new ServletHolder(fhir), "/fhir/*");
                var server = new Server(new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0])));
                server.setHandler(servlets);
                server.start();
            }
            """;

    FhirSystem(Path parent) throws Exception {
        super(parent.resolve("hapi-fhir"));
        Path main = Files.writeString(folder.resolve("Main.java"), MAIN);
        start(java("hapi-fhir", main.toString(), "" + port()));
    }

    /** Returns the patients without the elements that the server has added. */
    @Override
    public List<String> read(String place) throws Exception {
        List<String> patients = new ArrayList<>();
        for (JsonNode entry :
                JSON.readTree(request("GET", "/fhir/Patient?_format=json", "")).path("entry")) {
            patients.add(
                    ((ObjectNode) entry.required("resource"))
                            .remove(List.of("id", "meta"))
                            .toString());
        }
        return patients;
    }
}
