<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The rules for single files of the main sources. The profile lint checks them. -->
<module name="Checker">
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="70"/>
    </module>
    <module name="LambdaBodyLength">
      <property name="max" value="70"/>
    </module>
    <module name="ParameterNumber">
      <property name="id" value="parameters"/>
      <property name="max" value="7"/>
      <property name="tokens" value="CTOR_DEF"/>
      <property name="ignoreAnnotatedBy" value="Deprecated"/>
    </module>
    <module name="RecordComponentNumber">
      <property name="id" value="parameters"/>
      <property name="max" value="7"/>
    </module>
    <module name="TodoComment">
      <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
    </module>
    <module name="IllegalToken">
      <property name="id" value="synchronized"/>
      <property name="tokens" value="LITERAL_SYNCHRONIZED"/>
      <message key="illegal.token" value="The simulation cannot schedule the threads that wait for a monitor. Use ReentrantLock."/>
    </module>
    <module name="IllegalImport">
      <property name="id" value="ratis"/>
      <property name="illegalPkgs" value="org.apache.ratis"/>
      <message key="import.illegal" value="Ratis is behind one adapter. Declare what you need as an interface."/>
    </module>
    <module name="IllegalImport">
      <property name="illegalPkgs" value=""/>
      <property name="illegalClasses" value="org.apache.ratis.util.CodeInjectionForTesting"/>
      <message key="import.illegal" value="Any code in the JVM can replace a hook for tests. Do not depend on one."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="private"/>
      <property name="format" value="\b(setAccessible|trySetAccessible|privateLookupIn)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A private member of Ratis must be resolved at the start. Add it to PrivateAccess."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="files"/>
      <property name="format" value="\b(ATOMIC_MOVE|PosixFilePermissions?|FileLock)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="This differs on Windows. Use the package io.metastore.api.file."/>
    </module>
    <module name="MatchXpath">
      <property name="query" value="/*/*/OBJBLOCK/(. | */OBJBLOCK | */OBJBLOCK/*/OBJBLOCK)
        /(VARIABLE_DEF | (METHOD_DEF | CTOR_DEF[not(../parent::RECORD_DEF)])/PARAMETERS/*)
        [TYPE/IDENT[starts-with(@text, 'Optional')]]"/>
      <message key="matchxpath.match" value="An Optional is a result. Make a field nullable, and overload a method."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="sleep"/>
      <property name="format" value="(Thread|SECONDS)(\.|::)sleep\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A sleep is too long or too short. Wait for a condition, with a deadline."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="heap"/>
      <property name="format" value="\bmaxMemory\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A member may share its JVM. Take a MemoryShare from its MemoryBudget."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="console"/>
      <property name="format" value="\bSystem\.(out|err)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Write to the log, which has levels and formats."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="format" value="=(\\&quot;)?[{][}]"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Use addKeyValue, so that the JSON log has the key as a field."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="slf4j"/>
      <property name="format" value="\.at(Trace|Debug|Info|Warn|Error|Level)\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A program may have SLF4J 1.7. Write LogLine.info(LOG) for LOG.atInfo()."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="apply"/>
      <property name="format" value="\b(System|Clock|Instant|LocalDateTime)(\.|::)(nanoTime|currentTimeMillis|systemUTC|now)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Members apply an entry at different times, and must get the same result."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="apply"/>
      <property name="format" value="\b(\w*Random|RandomGenerator|randomUUID|random)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="All members that apply an entry must get the same result."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="apply"/>
      <property name="format" value="\b(Identity|Concurrent)?Hash(Map|Set)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="The order of a hash table differs between members. Use TreeMap or LinkedHashMap."/>
    </module>
  </module>

  <module name="SuppressionSingleFilter">
    <property name="id" value="files"/>
    <property name="files" value="/io/metastore/api/file/"/>
  </module>
  <!-- Only these packages apply entries. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="apply"/>
    <property name="files" value="^(?!.*/io/metastore/core/(apply|auth|compact|count|digest|keyindex|member|mirror|mvcc|mvcc/range|origin|quota|txn)/\w+\.java)"/>
  </module>
  <!-- The simulation rewrites only these packages. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="synchronized"/>
    <property name="files" value="^(?!.*/io/metastore/(api|backup|core|protocol|raft|store|support|testkit)/)"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="ratis"/>
    <property name="files" value="/java/org/apache/ratis/|/io/metastore/(raft/ratis|transport/grpc)/"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="sleep"/>
    <property name="files" value="/TaskScope\.java|/io/metastore/(testkit|support)/"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="heap"/>
    <property name="files" value="/MemoryBudget\.java"/>
  </module>
  <!-- In each module of Ratis, one class has all access to private members. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="private"/>
    <property name="files" value="^(?!.*/(org/apache|metastore/raft)/ratis/)|/(PrivateAccess|ServerProtocol)\.java"/>
  </module>
  <!-- Commands answer their user, the testkit prints seeds, and the JDK closes its log when the JVM ends. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="console"/>
    <property name="files" value="/io/metastore/(testkit/|support/|(app|app/cli|app/logging|bench|tools)/\w+\.java)|/LastingLog\.java"/>
  </module>
  <!-- These packages run only in the server, or choose by SLF4J's version. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="slf4j"/>
    <property name="files" value="/io/metastore/(app/(cli|logging|snapshot|systemd)|protocol/logging)/"/>
  </module>
</module>
