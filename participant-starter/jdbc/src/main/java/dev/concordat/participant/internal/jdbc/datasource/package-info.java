/** Finds and wraps the application's DataSources, and starts, checks and maintains the databases behind them. */
@NullMarked
package dev.concordat.participant.internal.jdbc.datasource;

import org.jspecify.annotations.NullMarked;
