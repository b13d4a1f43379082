// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The plugin host. It finds plugins in bundles or on the class path, starts and stops them,
 * verifies that they are unloaded, and explains failures to the operator. No other package uses
 * OSGi or Felix.
 *
 * <p>Imports {@code config}, {@code metadata}, {@code runtime}.
 *
 * <ul>
 *   <li>A plugin gets only the access that its kind needs ({@code PluginAuthorityTest}).
 *   <li>A stopped plugin leaves no thread, socket or class behind, or else the leak is reported
 *       ({@code PluginLifecycleTest}, {@code LoaderLeaksTest}).
 *   <li>Installs, stops and removals persist across restarts, and a modified jar never runs ({@code
 *       InstalledPluginsTest}, {@code SignedPluginsTest}).
 *   <li>A jar is verified before any of its classes is loaded ({@code BundleVerificationTest},
 *       {@code DescriptorParserTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.plugin;

import org.jspecify.annotations.NullMarked;
