// Limits japicmp's findings to programs that follow the manual of the release. Such a program uses the types and members
// that the manual names. Of the interfaces, it implements only callbacks and those that the manual implements.
import japicmp.model.AbstractModifier
import japicmp.model.JApiClassType

// The plugin passes no project properties to the script. .ci/former-build writes the manual to COMMIT/manual.txt.
def pom = new File(System.getProperty('maven.multiModuleProjectDirectory'), 'pom.xml').getText('UTF-8')
def commit = (pom =~ /<baseline.commit>(\w+)</)[0][1]
def manual = new File(System.getProperty('banyan.former'), "$commit/manual.txt").getText('UTF-8')
def words = manual.findAll(/\w+/).toSet()
def withdraw = { element -> element.compatibilityChanges.clear() }
// Deliberate breaks, each with a step under "Action required" in the changelog.
def announced = ['dev.banyan.overlay.Publisher': ['close']]

jApiClasses.each { type ->
    def name = type.fullyQualifiedName.split(/[.$]/).last()
    def constructed = (manual =~ /\b(new|implements) (\w+\.)*$name\b/).find()
    def abstractCount = type.methods.count { it.abstractModifier.oldModifier.orElse(null) == AbstractModifier.ABSTRACT }
    def callback = abstractCount == 1 || name.endsWith('Listener')

    if (type.classType.oldTypeOptional.orElse(null) == JApiClassType.ClassType.INTERFACE && !constructed && !callback) {
        ([type] + type.methods).each { element ->
            element.compatibilityChanges.removeIf { it.type.name() ==~ /METHOD_.*(ABSTRACT|ADDED|DEFAULT).*/ }
        }
    }
    if (!(name in words)) {
        // The members of a type that remains may be documented under another type's name.
        ([type, type.superclass] + type.interfaces + (type.newClass.present ? [] : type.methods + type.fields)).each(withdraw)
    }
    type.methods.findAll { it.name in announced.getOrDefault(type.fullyQualifiedName, []) }.collectMany { [it, it.returnType] }.each(withdraw)
    if (!constructed) {
        type.constructors.each(withdraw)
    }
    (type.methods.findAll { it.oldMethod.present } + type.fields).findAll { !(it.name in words) }.each(withdraw)
}
return jApiClasses
