/** Reports at startup which beans participate in global transactions. */
@NullMarked
package dev.concordat.participant.internal.spring.report;

import org.jspecify.annotations.NullMarked;
