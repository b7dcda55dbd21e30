// japicmp reports an interface that newly extends AutoCloseable as incompatible, even if it implements close() as a
// default method. This script withdraws that one finding.
import japicmp.model.AbstractModifier
import japicmp.model.JApiChangeStatus
import japicmp.model.JApiCompatibilityChangeType

jApiClasses.each { type ->
    def added = type.interfaces.findAll { it.changeStatus != JApiChangeStatus.UNCHANGED }*.fullyQualifiedName
    def implementsClose = type.methods.any {
        it.name == 'close' && it.parameters.isEmpty() && it.abstractModifier.newModifier.orElse(null) == AbstractModifier.NON_ABSTRACT
    }
    if (added == ['java.lang.AutoCloseable'] && implementsClose) {
        type.compatibilityChanges.removeIf { it.type == JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE }
    }
}
return jApiClasses
