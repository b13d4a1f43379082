// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * A validation error in a setting.
 *
 * @param setting the name of the setting
 * @param message a human-readable description of the problem and of the allowed values. It must not
 *     contain the name of the setting or a secret
 */
public record SettingFault(String setting, String message) {}
