// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * RabbitMQ's management API over HTTP: what its command line, exporters and Terraform providers
 * speak. What changes exchanges, queues and messages goes through the plugin's own handlers, as a
 * client's methods do.
 *
 * <p>The API is a listener of this plugin and no plugin of its own, since plugins know nothing of
 * each other, and exchanges and connections are this one's. Calling what lies behind the handlers
 * would mean a second copy of their checks and reply texts. An import of definitions acts as a
 * client that may do everything: RabbitMQ asks an administrator for no other rights. The HTTP
 * server is not shared with admin-http: it is some sixty lines, which would have to be in the SPI
 * or in a library that each bundle carries.
 */
@NullMarked
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.NullMarked;
