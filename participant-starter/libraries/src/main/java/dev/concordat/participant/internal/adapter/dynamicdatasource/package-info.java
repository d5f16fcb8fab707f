/** Enlists the sources of baomidou's dynamic-datasource, through its public API. */
@NullMarked
package dev.concordat.participant.internal.adapter.dynamicdatasource;

import org.jspecify.annotations.NullMarked;
