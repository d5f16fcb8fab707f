/** Tests of the audit without a database: arguments and reports. */
@NullMarked
package dev.concordat.coordinator.cli.audit;

import org.jspecify.annotations.NullMarked;
