package dev.banyan.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a {@link NodeStartException} as a description and an action. */
final class NodeStartFailureAnalyzer extends AbstractFailureAnalyzer<NodeStartException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, NodeStartException cause) {
        return new FailureAnalysis("The Banyan node cannot start: " + cause.getMessage(), cause.action(), cause);
    }
}
